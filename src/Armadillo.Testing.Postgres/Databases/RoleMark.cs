namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// The proof that a test run created a role on an existing server: a setting of the role, made in the transaction that created it. It
/// contains the role's OID and name, so it does not hold for a role that somebody has renamed or restored from a dump.
/// </summary>
internal static class RoleMark
{
    public const string Setting = "armadillo.run";

    /// <summary>A setting of a role in the template of each run whose migrations name the role.</summary>
    public const string UseSetting = "armadillo.used";

    /// <summary>With an OID appended, a setting of a role to which a migration has added that member.</summary>
    public const string MemberSetting = "armadillo.member_";

    /// <summary>
    /// Lets one run at a time create or drop roles, until its transaction ends. Unlike an advisory lock, it holds across databases. Its
    /// mode does not block the statements of others.
    /// </summary>
    public const string LockStatement = "LOCK TABLE pg_authid IN SHARE UPDATE EXCLUSIVE MODE";

    /// <summary>A query for the roles that migrations name, with the columns <c>setrole</c> and <c>datname</c>, their template.</summary>
    public const string UseQuery = $"""
        SELECT setrole, datname FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase
        WHERE '{UseSetting}=on' = ANY (setconfig) AND datname LIKE 'armadillo%template'
        """;

    /// <summary>A query for the roles with a valid mark, with the columns <c>oid</c>, <c>rolname</c> and <c>run</c>.</summary>
    public const string Query = $$"""
        SELECT oid, rolname::text, run
        FROM pg_roles, unnest(rolconfig) item, substring(item FROM '=(armadillo_[0-9a-f]{12}) ') run
        WHERE item = concat('{{Setting}}=', run, ' ', oid, ' ', rolname)
        """;

    /// <summary>Returns a query for the OIDs of the roles of a run.</summary>
    public static string SelectRoles(string run) => $"SELECT oid FROM ({Query}) marked WHERE run = '{run}'";

    /// <summary>Returns a PL/pgSQL block that marks the roles for which a condition on <c>pg_authid</c> holds.</summary>
    public static string BuildBlock(string run, string condition) =>
        $"""
        DECLARE created record;
        BEGIN
            FOR created IN SELECT oid, rolname FROM pg_authid WHERE {condition} LOOP
                EXECUTE format('ALTER ROLE %I SET {Setting} = %L', created.rolname, concat('{run} ', created.oid, ' ', created.rolname));
            END LOOP;
        END
        """;
}
