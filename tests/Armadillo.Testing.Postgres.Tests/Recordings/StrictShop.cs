namespace Armadillo.Testing.Postgres.Tests.Recordings;

[ObserveConnections]
public sealed class StrictShop() : UncachedFixture(Schema)
{
    private const string Schema = """
        CREATE TABLE orders (id int, note text);
        CREATE FUNCTION to_day(text) RETURNS date LANGUAGE sql IMMUTABLE AS 'SELECT $1::date';
        CREATE FUNCTION "Total"() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM orders';
        CREATE FUNCTION place() RETURNS int LANGUAGE sql AS 'INSERT INTO orders VALUES (1) RETURNING id';
        CREATE FUNCTION place(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1';
        CREATE FUNCTION place_next(int, int) RETURNS int LANGUAGE sql AS 'SELECT place()';
        CREATE AGGREGATE place_all(int) (sfunc = place_next, stype = int);
        CREATE PROCEDURE place_one() LANGUAGE sql AS 'INSERT INTO orders VALUES (1)';
        """;
}
