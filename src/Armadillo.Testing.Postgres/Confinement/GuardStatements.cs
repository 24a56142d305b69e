using System.Security.Cryptography;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>Builds the statements that the server runs in place of those that may reach outside the migration's database.</summary>
internal static class GuardStatements
{
    /// <summary>What every refusal begins with.</summary>
    public const string Refusal = "on an existing server, a migration must stay in its own database, but this one would";

    public const string Advice = "Nothing outside that database was changed. Remove the statement, or let the library start the server.";

    private const int MaxShownLength = 60;

    /// <summary>The rows of the shared catalogs that describe objects of others. Locals: <c>own_database</c>, <c>own_roles</c>.</summary>
    private const string ForeignRows = """
        SELECT 'the database ' || datname AS subject, xmin, xmax,
            concat_ws(' ', oid, datname, datdba, datistemplate, datallowconn, datconnlimit, datcollversion, datacl) AS content
        FROM pg_database WHERE oid <> own_database
        UNION ALL SELECT 'the role ' || rolname, xmin, xmax, r::text FROM pg_authid r WHERE oid <> ALL (own_roles)
        UNION ALL SELECT 'the members of the role ' || pg_get_userbyid(roleid), xmin, xmax, r::text
            FROM pg_auth_members r WHERE roleid <> ALL (own_roles) AND member <> ALL (own_roles)
        UNION ALL SELECT 'the settings of ' || coalesce(
                (SELECT 'the database ' || datname FROM pg_database WHERE oid = setdatabase),
                (SELECT 'the role ' || rolname FROM pg_authid WHERE oid = setrole), 'all roles'), xmin, xmax, r::text
            FROM pg_db_role_setting r WHERE setdatabase <> own_database AND setrole <> ALL (own_roles)
        UNION ALL SELECT 'the comment of the ' || pg_describe_object(classoid, objoid, 0), xmin, xmax, r::text
            FROM pg_shdescription r WHERE objoid <> ALL (own_roles || own_database)
        UNION ALL SELECT 'a security label', xmin, xmax, r::text FROM pg_shseclabel r WHERE objoid <> ALL (own_roles || own_database)
        UNION ALL SELECT 'the tablespace ' || spcname, xmin, xmax, r::text FROM pg_tablespace r
        UNION ALL SELECT 'the privileges on the setting ' || parname, xmin, xmax, r::text FROM pg_parameter_acl r
        """;

    /// <summary>Returns a statement that fails with the reason why another one does not run.</summary>
    public static string BuildRefusal(string code) =>
        "DO " + SqlText.Literal($"BEGIN {BuildRaise(SqlText.Literal($"run: {Show(code)}"))}; END");

    /// <summary>Returns a statement that fails with the reason why another one cannot run inside the check.</summary>
    public static string BuildLimit(string code, string ability, string remedy)
    {
        var message = "on an existing server, a statement that may change roles or databases runs inside a check, "
            + $"which cannot {ability}: {Show(code)}. {remedy}, or let the library start the server.";
        return "DO " + SqlText.Literal($"BEGIN RAISE feature_not_supported USING MESSAGE = {SqlText.Literal(message)}; END");
    }

    /// <summary>
    /// Returns a query whose result fails a script of psql only if the script uses it: <c>\gexec</c> runs the failing statement, and
    /// <c>\gset</c> reports the name of the column, which no variable can have.
    /// </summary>
    public static string BuildUnusableResult(string failingStatement) =>
        $"SELECT {SqlText.Literal(failingStatement)} AS \"an existing server returns no result of what changes roles\"";

    /// <summary>
    /// Returns a statement that runs another one, and fails if that has changed a database, role or setting of others. Nobody has seen
    /// the change then, because it was never committed. It also marks the roles that the statement creates.
    /// </summary>
    /// <remarks>
    /// The cursor shows the rows from before the statement, but with their current <c>xmax</c>. Others change these catalogs at any time,
    /// so a difference counts only if its transaction is in progress: we see such changes only when they are our own.
    /// </remarks>
    /// <param name="statement">The statement of the migration.</param>
    /// <param name="run">Identifies the run.</param>
    /// <param name="concernsRoles">Whether it waits for other runs, which may be about to create the same role.</param>
    public static string BuildCheck(string statement, string run, bool concernsRoles)
    {
        // Dollar quotes pass the bytes of the statement on in any encoding.
        var tag = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var markCondition = $"{IsUncommitted("xmin")} AND (oid <> ALL (earlier_roles) OR oid = ANY (own_roles)) "
            + $"AND oid NOT IN (SELECT oid FROM ({RoleMark.Query}) marked)";
        return $"""
            DO $check_{tag}$
            DECLARE
                transaction_id xid8 := pg_current_xact_id();
                own_database oid := (SELECT oid FROM pg_database WHERE datname = current_database());
                statement text := $statement_{tag}${statement}$statement_{tag}$;
                own_roles oid[]; earlier_roles oid[];
                login text := (SELECT usename FROM pg_stat_get_activity(pg_backend_pid()) JOIN pg_user USING (usesysid) WHERE usesuper);
                session_name text; role_name text; earlier refcursor; earlier_row record; changed text;
                earlier_contents text[] := ARRAY[]::text[]; replaced_contents text[]; replaced_subjects text[];
            BEGIN
                IF login IS NOT NULL THEN
                    {BecomeSuperuser}
                    {(concernsRoles ? $"{RoleMark.LockStatement};" : "")}
                    own_roles := ARRAY(SELECT oid FROM ({RoleMark.Query}) marked);
                    earlier_roles := ARRAY(SELECT oid FROM pg_roles);
                    OPEN earlier FOR {ForeignRows};
                    {RestoreIdentity}
                END IF;
                EXECUTE statement;
                IF login IS NULL THEN
                    RETURN;
                END IF;
                {BecomeSuperuser}
                {RoleMark.BuildBlock(run, markCondition)};
                own_roles := own_roles || ARRAY(SELECT oid FROM ({RoleMark.Query}) marked);
                LOOP
                    FETCH earlier INTO earlier_row;
                    EXIT WHEN NOT FOUND;
                    earlier_contents := earlier_contents || earlier_row.content;
                    IF {IsUncommitted("earlier_row.xmax")} THEN
                        replaced_contents := replaced_contents || earlier_row.content;
                        replaced_subjects := replaced_subjects || earlier_row.subject;
                    END IF;
                END LOOP;
                CLOSE earlier;
                WITH later AS MATERIALIZED ({ForeignRows})
                SELECT subject INTO changed FROM unnest(replaced_subjects, replaced_contents) replaced (subject, content)
                    WHERE content NOT IN (SELECT content FROM later)
                UNION ALL SELECT subject FROM later WHERE {IsUncommitted("later.xmin")} AND content <> ALL (earlier_contents);
                IF changed IS NOT NULL THEN
                    {BuildRaise("'change ' || changed")};
                END IF;
                {RecordUse};
                {RestoreIdentity}
            END
            $check_{tag}$
            """;
    }

    /// <summary>A migration may have given up its privileges with SET ROLE or SET SESSION AUTHORIZATION.</summary>
    private static string BecomeSuperuser => """
        session_name := session_user; role_name := current_setting('role');
        IF session_name <> login THEN PERFORM set_config('session_authorization', login, true); END IF;
        IF role_name <> 'none' THEN PERFORM set_config('role', 'none', true); END IF;
        """;

    private static string RestoreIdentity => """
        IF session_name <> login THEN PERFORM set_config('session_authorization', session_name, true); END IF;
        IF role_name <> 'none' THEN PERFORM set_config('role', role_name, true); END IF;
        """;

    /// <summary>Tells the cleanup which marked roles this run needs, and which of their members a migration has added.</summary>
    private static string RecordUse => $"""
        DECLARE used record;
        BEGIN
            FOR used IN SELECT rolname FROM ({RoleMark.Query}) marked
                WHERE strpos(lower(statement), lower(rolname)) > 0 AND (oid, current_database()) NOT IN ({RoleMark.UseQuery})
            LOOP
                EXECUTE format('ALTER ROLE %I IN DATABASE %I SET {RoleMark.UseSetting} = on', used.rolname, current_database());
            END LOOP;
            FOR used IN SELECT roleid, member FROM pg_auth_members
                WHERE roleid = ANY (own_roles) AND member <> ALL (own_roles) AND {IsUncommitted("xmin")}
            LOOP
                EXECUTE format('ALTER ROLE %I SET {RoleMark.MemberSetting}%s = on', pg_get_userbyid(used.roleid), used.member);
            END LOOP;
        END
        """;

    /// <summary>Only ASCII, because the cut could split a character.</summary>
    private static string Show(string code) =>
        string.Concat(code.Take(MaxShownLength).Select(character => character is >= ' ' and <= '~' ? character : ' '));

    private static string BuildRaise(string action) =>
        $"RAISE insufficient_privilege USING MESSAGE = '{Refusal} ' || {action} || '. {Advice}'";

    /// <summary>Returns a condition for the 32-bit id in a row. The age restores its upper half; only recent ids have a status.</summary>
    private static string IsUncommitted(string id) =>
        $"""
        (CASE WHEN age({id}) - age(transaction_id::xid)::bigint BETWEEN -1000000 AND 0
            THEN pg_xact_status((transaction_id::text::bigint - age({id}) + age(transaction_id::xid))::text::xid8) = 'in progress'
            ELSE false END)
        """;
}
