// The compiler names each embedded file among the dependencies of the object file, so that a build notices its changes.
#include "openapi.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char client[] = {
#embed "client.json"
    , 0};

static const unsigned char admin[] = {
#embed "admin.json"
    , 0};

static const unsigned char bot[] = {
#embed "bot.json"
    , 0};

const unsigned char *roost_openapi_client(void) { return client; }

const unsigned char *roost_openapi_admin(void) { return admin; }

const unsigned char *roost_openapi_bot(void) { return bot; }
