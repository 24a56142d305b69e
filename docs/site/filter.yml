# DocFX itself leaves out whatever has [EditorBrowsable(EditorBrowsableState.Never)].
apiRules:
  - exclude:
      uidRegex: ^Armadillo\.Testing\.Adapters\b
  # Only NUnit calls it.
  - exclude:
      uidRegex: \.TopologyTestsAttribute\.BuildFrom\b
  # Every record has these.
  - exclude:
      uidRegex: \.(Equals|GetHashCode|op_Equality|op_Inequality)\b
  - exclude:
      uidRegex: \.(ToString|PrintMembers|Deconstruct|EqualityContract|#ctor)\b
      hasAttribute:
        uid: System.Runtime.CompilerServices.CompilerGeneratedAttribute
  # The members that all objects, exceptions and attributes inherit.
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Exception|Attribute)\.
