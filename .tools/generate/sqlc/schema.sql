-- sqlc does not see the statements that create the schemas.
CREATE SCHEMA queen;
CREATE SCHEMA queen_streams;
