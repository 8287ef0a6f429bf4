-- The row that two services in locks.py compete for.
CREATE TABLE jobs (id int PRIMARY KEY);
INSERT INTO jobs VALUES (1);
