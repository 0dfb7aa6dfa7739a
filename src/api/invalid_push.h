// Reports a push that a handler rejects because of its URL.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "oklog/api/intake_service.h"

namespace oklog::api {

// Makes `service` count the request as rejected, without storing anything. The caller responds.
inline env::awaitable<void> count_invalid_push(intake_service& service, const http::request& r,
                                               std::string_view input, std::string_view why) {
  intake::decoder reject = [why](std::string_view, intake::delivery&) -> result<> {
    return fail(errc::invalid, std::string(why));
  };
  auto taking = service.take(r, std::string(input), std::move(reject), nullptr);
  (void)co_await std::move(taking);
}

}  // namespace oklog::api
