version: 2
updates:
  # A VersionOverride in src is the oldest version that works, and must stay.
  - package-ecosystem: nuget
    directory: /
    exclude-paths: ["src/**", "templates/**"]
    schedule:
      interval: monthly
    groups:
      packages:
        patterns: ["*"]
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
