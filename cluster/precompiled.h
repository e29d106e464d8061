// The standard headers that nearly every file of BoringSSL includes. cluster/lib.sh compiles them once.
#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
