// oklog query -case NAME.
#pragma once

#include "cmd/oklog/query/request.h"

namespace oklog::cmd {

// Makes the session ask the case that its options name, by default for all of the case's time, and
// mentions partial additions. False after an error, which it has printed.
env::awaitable<bool> enter_case(query_session& s);

}  // namespace oklog::cmd
