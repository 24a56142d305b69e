CREATE TABLE public.countries (code text NOT NULL);

COPY public.countries (code) FROM stdin;
FR
\.
