CREATE TABLE scriptUpdate (
    id INTEGER PRIMARY KEY AUTOINCREMENT, reader TEXT NOT NULL,
    message INTEGER REFERENCES message ON DELETE CASCADE, person TEXT, json BLOB NOT NULL);
CREATE INDEX scriptUpdateByMessage ON scriptUpdate (message, reader, person);
CREATE INDEX scriptUpdateByReader ON scriptUpdate (reader);
INSERT INTO scriptUpdate VALUES
    (1, 'bot', 2, NULL, CAST('{"message":{}}' AS BLOB)),
    (2, 'listener', 2, '', CAST('{"changed":{}}' AS BLOB)),
    (3, 'bot', 2, '', CAST('{"changed":{}}' AS BLOB)),
    (4, 'listener', 1, '', CAST('{"changed":{}}' AS BLOB)),
    (5, 'bot', 1, 'bob', CAST('{"reaction":{"by":"bob","new":"👍","time":1799215437589}}' AS BLOB)),
    (6, 'bot', 3, '', CAST('{"lost":{}}' AS BLOB)),
    (8, 'bot', NULL, '', CAST('{"notice":{"_0":{"hasNoKeys":{"user":"sam"}}}}' AS BLOB)),
    (9, 'bot', NULL, '', CAST('{"unsent":{"conversation":"tom","reason":"there is no user tom"}}' AS BLOB)),
    (10, 'bot', 3, '', CAST('{"vanished":{"id":32180840}}' AS BLOB));
INSERT OR REPLACE INTO setting VALUES
    ('updatesFor', CAST('["listener","bot"]' AS BLOB)),
    ('updatesOffered', CAST('1' AS BLOB)),
    ('bot allowedUpdates', CAST('["message","edited_message","message_reaction","roost_event"]' AS BLOB)),
    ('bot chat 349515392974399', CAST('{"name":"robot","releasedAt":0}' AS BLOB)),
    ('bot chat 3190974256868119', CAST('{"name":"bob","releasedAt":0}' AS BLOB)),
    ('bot chat -3441585557696977', CAST('{"name":"~fb0ee7782000d503","releasedAt":0}' AS BLOB)),
    ('bot setback sam', CAST('{"awaitsTrust":false,"seenAt":1799218528204}' AS BLOB)),
    ('bot group order-7', CAST('{"group":"~fb0ee7782000d503","invited":[],"request":["Order 7","bob"]}' AS BLOB));
