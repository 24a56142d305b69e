namespace Club.Web;

public interface IMailer
{
    void Send(string address, string subject);
}

public sealed class ConsoleMailer : IMailer
{
    public void Send(string address, string subject) => Console.WriteLine($"Mail to {address}: {subject}");
}
