# ejabberd for ./bench/compare --day: the same, with rooms.
include_config_file:
  - ejabberd.yml

modules:
  mod_muc:
    # Clients ask for no history, so the rooms keep none.
    history_size: 0
    default_room_options:
      # Occupants do not see each other come and go, as in Roost. Otherwise each visit would cost 200 stanzas.
      presence_broadcast: []
      # It has an effect only with archive.yml.
      mam: true
