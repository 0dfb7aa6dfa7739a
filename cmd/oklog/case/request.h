// Asks a node about cases (features/cases/case_api.h).
#pragma once

#include <string>

#include "features/cases/case_api.h"
#include "oklog/http/client.h"

namespace oklog::cmd {

// `base` is "http://host:port". The routes of searches follow it: "/store/query".
std::string case_url(const std::string& base, const std::string& name);

// An answer with status 200. Errors: invalid (the node has refused, with its reason), unavailable.
env::awaitable<result<http::client_response>> begin_case_request(env::environment env,
                                                                 http::method how, std::string url,
                                                                 std::string body = "");
// The same with its body read.
env::awaitable<result<std::string>> ask_about_cases(env::environment env, http::method how,
                                                    std::string url, std::string body = "");
env::awaitable<result<api::case_view>> ask_for_case(env::environment env, std::string base,
                                                    std::string name);

// Prints it, and returns the exit code: 1 if it is a refusal, else 2.
int say_case_failure(const error& why);

}  // namespace oklog::cmd
