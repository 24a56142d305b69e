# The navigation of the site. Every page of this folder must be listed.
- name: Overview
  href: index.md
- name: Getting started
  expanded: true
  items:
    - name: README and installation
      href: ../README.md
    - name: Tutorial
      href: tutorial.md
    - name: Concepts
      href: concepts.md
    - name: Test frameworks
      href: test-frameworks.md
    - name: Migrating
      href: migrating.md
    - name: Samples
      href: ../samples/README.md
- name: Guides
  expanded: true
  items:
    - name: Your application
      href: applications.md
    - name: Systems
      href: systems.md
    - name: Reset
      href: reset.md
    - name: Sweeps
      href: sweeps.md
    - name: Sweeping an existing suite
      href: suite-sweep.md
    - name: Faults
      href: faults.md
    - name: Failure points
      href: failure-points.md
    - name: Chaos runs
      href: chaos.md
    - name: Failures
      href: failures.md
- name: Reference
  expanded: true
  items:
    - name: PostgreSQL
      href: postgres.md
    - name: Application instances
      href: application-instances.md
    - name: MariaDB and MySQL
      href: mariadb.md
    - name: Migration folders
      href: migration-folders.md
    - name: MongoDB
      href: mongodb.md
    - name: Redis
      href: redis.md
    - name: RabbitMQ
      href: rabbitmq.md
    - name: ArangoDB
      href: arangodb.md
    - name: ArangoDB clusters
      href: cluster.md
    - name: The ArangoDB agency
      href: agency.md
    - name: Any server
      href: servers.md
    - name: Containers
      href: containers.md
    - name: A cluster of your own
      href: own-cluster.md
    - name: Recipes
      href: recipes.md
    - name: Sharing
      href: sharing.md
    - name: Set-up of a class
      href: class-set-up.md
    - name: Details of the reset
      href: reset-details.md
    - name: Kinds of bugs, and their fixes
      href: fixes.md
    - name: How a sweep judges
      href: verdicts.md
    - name: Details of sweeps
      href: sweep-details.md
    - name: Chaos workloads
      href: workloads.md
    - name: Crashes
      href: crashes.md
    - name: Monitoring
      href: monitoring.md
    - name: The armadillo command
      href: tool.md
    - name: Configuration
      href: configuration.md
    - name: Troubleshooting
      href: troubleshooting.md
    - name: Platforms
      href: platforms.md
    - name: Versions
      href: versions.md
    - name: Measurements
      href: measurements.md
    - name: Changelog
      href: ../CHANGELOG.md
- name: Internals
  expanded: true
  items:
    - name: Architecture
      href: architecture.md
    - name: Writing a kit
      href: writing-a-kit.md
    - name: The emulator
      href: ../emulator/README.md
    - name: Contributing
      href: ../CONTRIBUTING.md
- name: API reference
  href: ../api/
  topicUid: Armadillo.Testing
