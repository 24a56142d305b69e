namespace System.Diagnostics.CodeAnalysis;

/// <summary>.NET 8 lacks this attribute. The trimmer of later versions recognizes it by its name.</summary>
[AttributeUsage(AttributeTargets.Property, Inherited = false)]
internal sealed class FeatureSwitchDefinitionAttribute(string switchName) : Attribute
{
    public string SwitchName => switchName;
}
