- name: Manual
  href: docs/
  topicHref: README.md
- name: API reference
  href: api/
  topicUid: Armadillo.Testing
