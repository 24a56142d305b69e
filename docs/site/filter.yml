# DocFX itself leaves out whatever has [EditorBrowsable(EditorBrowsableState.Never)].
apiRules:
  - exclude:
      uidRegex: ^Armadillo\.Testing\.Adapters\b
  # Every record has these.
  - exclude:
      uidRegex: \.(Equals|GetHashCode|ToString|PrintMembers|Deconstruct|EqualityContract|op_Equality|op_Inequality|#ctor)\b
      hasAttribute:
        uid: System.Runtime.CompilerServices.CompilerGeneratedAttribute
  # The members that all objects, exceptions and attributes inherit.
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Exception|Attribute)\.
