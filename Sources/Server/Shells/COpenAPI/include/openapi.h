// The OpenAPI files of this folder, compiled into the program. Each text ends with a zero byte.
#pragma once

const unsigned char *_Nonnull roost_openapi_client(void);
const unsigned char *_Nonnull roost_openapi_admin(void);
const unsigned char *_Nonnull roost_openapi_bot(void);
