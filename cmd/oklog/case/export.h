// oklog case export and oklog case key. Each returns the exit code.
#pragma once

#include <string>

#include "oklog/env/env.h"

namespace oklog::cmd {

struct export_order {
  std::string name;
  std::string dir;
  std::string key;        // a file; empty: the export is not signed
  std::string timestamp;  // a file with an authority's reply, for an export that exists
};

env::awaitable<int> export_case(env::environment env, std::string base, export_order order);
env::awaitable<int> add_case_timestamp(env::environment env, std::string base, export_order order);
int make_case_key(env::filesystem& fs, const std::string& dir);

}  // namespace oklog::cmd
