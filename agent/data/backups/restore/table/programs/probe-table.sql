\ir ./find-kind.sql
SELECT to_json(:'kind'::text);
