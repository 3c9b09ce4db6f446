-- Prints the statements that put back the accounts of root, the health check and @user. They need the JSON path of the password in
-- @hash, and change only an account that is missing or has another password.
SELECT CONCAT('INSERT INTO mysql.global_priv VALUES (', QUOTE(Host), ',', QUOTE(User), ',', QUOTE(Priv), ')
  ON DUPLICATE KEY UPDATE Priv = IF(JSON_VALUE(Priv, @hash) <=> JSON_VALUE(VALUES(Priv), @hash), Priv, VALUES(Priv));')
FROM mysql.global_priv WHERE User IN ('root', @user, 'healthcheck')
