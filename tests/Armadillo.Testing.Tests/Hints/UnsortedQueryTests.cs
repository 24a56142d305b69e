using Armadillo.Testing.Hints;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Tests.Hints;

public sealed class UnsortedQueryTests
{
    [Theory]
    [InlineData("SELECT name FROM products", true)]
    [InlineData("SELECT p.\"Id\"\nFROM public.\"Products\" AS p\nLIMIT 1", true)]
    [InlineData("SELECT id FROM products WHERE stock >= 1 ORDER BY price LIMIT 10", true)]
    [InlineData("SELECT id FROM products ORDER BY price, id LIMIT 10", false)]
    [InlineData("SELECT name FROM products WHERE id = $1 LIMIT 1", false)]
    [InlineData("SELECT count(*) FROM products", false)]
    [InlineData("SELECT name FROM products_archive", false)]
    [InlineData("DELETE FROM products; SELECT 1", false)]
    [InlineData("SELECT id FROM products ORDER BY name", false)]
    [InlineData("SELECT id FROM products ORDER BY 1", false)]
    public void Only_a_query_that_returns_rows_as_they_are_stored_depends_on_their_order(string sql, bool depends)
    {
        var sample = new RecordTable("products", "public.products");
        sample.Add("""{ "id": 1, "name": "tea", "price": 5 }""");
        sample.Add("""{ "id": 2, "name": "rum", "price": 5 }""");

        Assert.Equal(depends, UnsortedQueries.DependsOnOrder(sql, sample));
    }
}
