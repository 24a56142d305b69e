CREATE TABLE members (
    id serial PRIMARY KEY,
    email text NOT NULL UNIQUE,
    name text NOT NULL,
    wants_newsletter boolean NOT NULL DEFAULT false,
    joined timestamptz NOT NULL DEFAULT now());
CREATE TABLE vouchers (code text PRIMARY KEY, cents int NOT NULL, is_redeemed boolean NOT NULL DEFAULT false);
CREATE TABLE credits (id serial PRIMARY KEY, member_id int NOT NULL REFERENCES members, cents int NOT NULL);
CREATE TABLE courses (id serial PRIMARY KEY, title text NOT NULL, free_places int NOT NULL);
CREATE TABLE bookings (course_id int REFERENCES courses, member_id int REFERENCES members, PRIMARY KEY (course_id, member_id));
CREATE TABLE orders (id serial PRIMARY KEY, member_id int NOT NULL REFERENCES members, item text NOT NULL, state text NOT NULL DEFAULT 'open');
