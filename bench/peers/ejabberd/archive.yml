# ejabberd for ./bench/compare --day: the same as day.yml, with an archive of all messages. It is in Mnesia, on disk,
# and not synced before a message is delivered.
include_config_file:
  - day.yml

modules:
  mod_mam:
    default: always
