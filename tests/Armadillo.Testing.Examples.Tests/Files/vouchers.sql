CREATE TABLE vouchers (id int PRIMARY KEY, redeemed boolean NOT NULL DEFAULT false);
CREATE TABLE credits (id serial PRIMARY KEY, voucher int NOT NULL REFERENCES vouchers);
INSERT INTO vouchers (id) VALUES (1);
