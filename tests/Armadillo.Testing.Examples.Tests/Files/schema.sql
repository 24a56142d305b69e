CREATE TABLE orders (id serial PRIMARY KEY, product text, quantity integer);
