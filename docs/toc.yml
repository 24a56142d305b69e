# The navigation of the site. Every page of this folder must be listed.
- name: Overview
  href: index.md
- name: Getting started
  expanded: true
  items:
    - name: README and installation
      href: ../README.md
    - name: Tutorial
      href: sweeps/tutorial.md
    - name: Concepts
      href: start/concepts.md
    - name: Test frameworks
      href: start/test-frameworks.md
    - name: Migrating
      href: start/migrating.md
    - name: Samples
      href: ../samples/README.md
- name: Guides
  expanded: true
  items:
    - name: Your application
      href: servers/applications.md
    - name: Systems
      href: servers/systems.md
    - name: Reset
      href: data/reset.md
    - name: Sweeps
      href: sweeps/sweeps.md
    - name: Sweeping an existing suite
      href: sweeps/suite-sweep.md
    - name: Faults
      href: faults/faults.md
    - name: Failure points
      href: faults/failure-points.md
    - name: Chaos runs
      href: faults/chaos.md
    - name: Failures
      href: faults/failures.md
- name: Reference
  expanded: true
  items:
    - name: PostgreSQL
      href: servers/postgres.md
    - name: Application instances
      href: servers/application-instances.md
    - name: MariaDB and MySQL
      href: servers/mariadb.md
    - name: Migration folders
      href: data/migration-folders.md
    - name: MongoDB
      href: servers/mongodb.md
    - name: Redis
      href: servers/redis.md
    - name: RabbitMQ
      href: servers/rabbitmq.md
    - name: ArangoDB
      href: servers/arangodb.md
    - name: ArangoDB clusters
      href: servers/cluster.md
    - name: The ArangoDB agency
      href: servers/agency.md
    - name: Any server
      href: servers/any-server.md
    - name: Containers
      href: servers/containers.md
    - name: A cluster of your own
      href: servers/own-cluster.md
    - name: Recipes
      href: servers/recipes.md
    - name: Sharing
      href: data/sharing.md
    - name: Set-up of a class
      href: data/class-set-up.md
    - name: Details of the reset
      href: data/reset-details.md
    - name: Kinds of bugs, and their fixes
      href: fixes.md
    - name: How a sweep judges
      href: sweeps/verdicts.md
    - name: Details of sweeps
      href: sweeps/sweep-details.md
    - name: Chaos workloads
      href: faults/workloads.md
    - name: Crashes
      href: faults/crashes.md
    - name: Monitoring
      href: faults/monitoring.md
    - name: The armadillo command
      href: reference/tool.md
    - name: Configuration
      href: reference/configuration.md
    - name: Troubleshooting
      href: reference/troubleshooting.md
    - name: Platforms
      href: reference/platforms.md
    - name: Versions
      href: reference/versions.md
    - name: Measurements
      href: reference/measurements.md
    - name: Changelog
      href: ../CHANGELOG.md
- name: Internals
  expanded: true
  items:
    - name: Architecture
      href: architecture.md
    - name: Writing a kit
      href: design/writing-a-kit.md
    - name: The emulator
      href: ../emulator/README.md
    - name: Contributing
      href: ../CONTRIBUTING.md
- name: API reference
  href: ../api/
  topicUid: Armadillo.Testing
