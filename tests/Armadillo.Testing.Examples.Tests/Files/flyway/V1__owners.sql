CREATE TABLE owners AS SELECT '${owner}' AS name;
