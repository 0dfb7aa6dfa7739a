// The command and the search that show the lines of a finding. Pure.
#pragma once

#include <string>
#include <string_view>

#include "features/changes/finding.h"
#include "oklog/query/query.h"

namespace oklog::changes {

// " -name VALUE", which is safe both to print and to paste into a shell.
std::string pasted_flag(std::string_view name, std::string_view value);

class line_commands {
 public:
  // `typed` are the parameters as the client gave them, and `asked` is their query.
  line_commands(const parameters& typed, const query& asked);

  // `oklog query` with the client's own search. Empty if no flags can say that search.
  std::string command(const line_choice& choice) const;
  // What has to be added to the client's own search.
  std::string search(const line_choice& choice) const;

 private:
  std::string own_flags_;
  bool can_be_typed_ = true;
  bool ignore_case_;
};

}  // namespace oklog::changes
