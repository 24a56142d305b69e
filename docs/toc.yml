# The navigation of the site. Every page of this folder and its subfolders must be listed.
- name: Overview
  href: index.md
- name: Start
  expanded: true
  items:
    - name: README and installation
      href: ../README.md
    - name: Tutorial
      href: start/first-cluster.md
    - name: Concepts
      href: start/concepts.md
    - name: The tools of each fixture
      href: start/tools.md
    - name: Test frameworks
      href: start/test-frameworks.md
    - name: Migrating
      href: start/migrating.md
    - name: Samples
      href: ../samples/README.md
- name: Servers
  expanded: true
  items:
    - name: ArangoDB
      href: servers/arangodb.md
    - name: ArangoDB clusters
      href: servers/cluster.md
    - name: The ArangoDB agency
      href: servers/agency.md
    - name: PostgreSQL
      href: servers/postgres.md
    - name: PostgreSQL roles
      href: servers/postgres-roles.md
    - name: MariaDB and MySQL
      href: servers/mariadb.md
    - name: MongoDB
      href: servers/mongodb.md
    - name: Redis
      href: servers/redis.md
    - name: RabbitMQ
      href: servers/rabbitmq.md
    - name: Any server
      href: servers/any-server.md
    - name: A cluster of your own
      href: servers/own-cluster.md
    - name: Containers
      href: servers/containers.md
    - name: Systems
      href: servers/systems.md
    - name: Your application
      href: servers/applications.md
    - name: Which servers tests reach
      href: servers/application-connections.md
    - name: Application instances
      href: servers/application-instances.md
    - name: Recipes
      href: servers/recipes.md
- name: Test data
  expanded: true
  items:
    - name: The reset between tests
      href: data/reset.md
    - name: Details of the reset
      href: data/reset-details.md
    - name: Migration folders
      href: data/migration-folders.md
    - name: Set-up of a class
      href: data/class-set-up.md
    - name: Sharing
      href: data/sharing.md
    - name: Recording requests
      href: data/recording-requests.md
- name: Faults and failures
  expanded: true
  items:
    - name: From an incident to a test
      href: faults/incidents.md
    - name: Failure points
      href: faults/failure-points.md
    - name: Faults
      href: faults/faults.md
    - name: Crashes
      href: faults/crashes.md
    - name: Inspecting a failed test
      href: faults/failures.md
    - name: Monitoring
      href: faults/monitoring.md
    - name: Chaos runs
      href: faults/chaos.md
    - name: Chaos workloads
      href: faults/workloads.md
- name: Sweeps
  expanded: true
  items:
    - name: Tutorial
      href: sweeps/tutorial.md
    - name: Sweeps
      href: sweeps/sweeps.md
    - name: The race sweep
      href: sweeps/races.md
    - name: The lost-response sweep
      href: sweeps/lost-responses.md
    - name: The crash sweep
      href: sweeps/crash-sweep.md
    - name: Sweeping an existing suite
      href: sweeps/suite-sweep.md
    - name: The report of a suite
      href: sweeps/suite-report.md
    - name: How a sweep judges
      href: sweeps/verdicts.md
    - name: What a sweep has covered
      href: sweeps/sweep-details.md
    - name: Kinds of bugs, and their fixes
      href: fixes.md
- name: Reference
  expanded: true
  items:
    - name: Glossary
      href: reference/glossary.md
    - name: Configuration
      href: reference/configuration.md
    - name: Rules for sharing servers
      href: reference/sharing-rules.md
    - name: Rules for failure points
      href: reference/failure-point-rules.md
    - name: Rules for recordings
      href: reference/recording-rules.md
    - name: Alternatives
      href: reference/alternatives.md
    - name: Troubleshooting
      href: reference/troubleshooting.md
    - name: The armadillo command
      href: reference/tool.md
    - name: Platforms
      href: reference/platforms.md
    - name: Versions
      href: reference/versions.md
    - name: Measurements
      href: reference/measurements.md
    - name: Changelog
      href: ../CHANGELOG.md
- name: Design
  expanded: true
  items:
    - name: Architecture
      href: architecture.md
    - name: Writing a kit
      href: design/writing-a-kit.md
    - name: Class set-ups
      href: design/class-set-ups.md
    - name: What the kit assumes about arangod
      href: design/arangod-assumptions.md
    - name: Rules for migration folders
      href: design/migration-rules.md
    - name: Rules for injected errors
      href: design/injected-errors.md
    - name: Scheduling
      href: design/scheduling.md
    - name: Masks and reference runs
      href: design/masks.md
    - name: Kinds of bugs and source lines
      href: design/diagnoses.md
    - name: How requests are selected
      href: design/selection.md
    - name: The emulator
      href: ../emulator/README.md
    - name: Contributing
      href: ../CONTRIBUTING.md
- name: API reference
  href: ../api/
  topicUid: Armadillo.Testing
