# The navigation of the site. Every page of this folder and its subfolders must be listed.
- name: Overview
  href: ../README.md
- name: Start
  expanded: true
  items:
    - name: Tutorial
      href: start/first-cluster.md
    - name: Concepts
      href: start/concepts.md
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
    - name: PostgreSQL
      href: servers/postgres.md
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
    - name: Containers
      href: servers/containers.md
    - name: Your application
      href: servers/applications.md
    - name: Recipes
      href: servers/recipes.md
- name: Test data
  expanded: true
  items:
    - name: The reset between tests
      href: data/reset.md
    - name: Migration folders
      href: data/migration-folders.md
    - name: Sharing
      href: data/sharing.md
    - name: Recording requests
      href: data/recording-requests.md
- name: Faults and failures
  expanded: true
  items:
    - name: Failure points
      href: faults/failure-points.md
    - name: Faults
      href: faults/faults.md
    - name: Inspecting a failed test
      href: faults/failures.md
    - name: Chaos runs
      href: faults/chaos.md
- name: Sweeps
  expanded: true
  items:
    - name: Tutorial
      href: sweeps/tutorial.md
    - name: Sweeps
      href: sweeps/sweeps.md
    - name: Sweeping an existing suite
      href: sweeps/suite-sweep.md
    - name: How a sweep judges
      href: sweeps/verdicts.md
    - name: Kinds of bugs, and their fixes
      href: fixes.md
- name: Reference
  expanded: true
  items:
    - name: Configuration
      href: reference/configuration.md
    - name: Troubleshooting
      href: reference/troubleshooting.md
    - name: The armadillo command
      href: reference/tool.md
    - name: Platforms and versions
      href: reference/platforms.md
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
    - name: What the kit assumes about arangod
      href: design/arangod-assumptions.md
    - name: The emulator
      href: ../emulator/README.md
    - name: Contributing
      href: ../CONTRIBUTING.md
- name: API reference
  href: ../api/
  topicUid: Armadillo.Testing
