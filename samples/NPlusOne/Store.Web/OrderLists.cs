using Microsoft.EntityFrameworkCore;

namespace Store.Web;

/// <summary>Both methods return the same orders.</summary>
internal static class OrderLists
{
    /// <summary>The bug: one query for the orders, and one more for the lines of each.</summary>
    public static async Task<List<Order>> LoadOneByOneAsync(StoreContext store)
    {
        var orders = await store.Orders.OrderBy(order => order.Id).ToListAsync();
        foreach (var order in orders)
        {
            await store.Entry(order).Collection(loaded => loaded.Lines).LoadAsync();
        }

        return orders;
    }

    /// <summary>The fix: one query with a join.</summary>
    public static Task<List<Order>> LoadAsync(StoreContext store) =>
        store.Orders.Include(order => order.Lines).OrderBy(order => order.Id).ToListAsync();
}
