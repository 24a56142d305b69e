- name: Manual
  href: docs/
  topicHref: docs/index.md
- name: API reference
  href: api/
  topicUid: Armadillo.Testing
