using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Tests.Secrets;

public sealed class SecretTextTests
{
    [Theory]
    [InlineData("CREATE USER app IDENTIFIED BY 'secret'", "CREATE USER app IDENTIFIED BY '***'")]
    [InlineData("identified with caching_sha2_password by 'secret'", "identified with caching_sha2_password by '***'")]
    [InlineData("ALTER ROLE app PASSWORD 'it''s-secret' LOGIN", "ALTER ROLE app PASSWORD '***' LOGIN")]
    [InlineData("Host=a;Password='it''s-secret';Port=1", "Host=a;Password=***;Port=1")]
    [InlineData("Host=a;Password=\"say \"\"secret\"\"\";Port=1", "Host=a;Password=***;Port=1")]
    [InlineData("postgresql://app:secret@127.0.0.1:1/a", "postgresql://app:***@127.0.0.1:1/a")]
    [InlineData("the password is 'required'", "the password is 'required'")]
    public void Passwords_are_hidden(string text, string expected) => Assert.Equal(expected, SecretText.Redact(text));
}
