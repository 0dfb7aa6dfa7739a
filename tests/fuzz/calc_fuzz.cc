// Fuzzes calculations. The input is the functions, an extraction pattern and then lines. The result
// must not depend on how the lines are divided. The lines are also parsed as another node's
// serialized aggregates. If the first line is not a calculation, it is used as a field to sort by.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "oklog/base/text.h"
#include "oklog/query/histogram.h"
#include "oklog/query/sort/id_set.h"
#include "oklog/query/sort/sorted_lines.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace oklog;
  std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view functions = take_until(input, '\n');
  const auto extracted = extraction::make({std::string(take_until(input, '\n'))}, false);
  auto asked = count_question::make({"g,a.g"}, extracted ? *extracted : extraction(), functions);
  if (const auto sorting = sort_request::parse(functions, 3); !asked && sorting) {
    asked = make_ranking(*sorting, {}).question();
  }
  (void)id_set::parse(input);
  if (!asked) return 0;
  time_histogram whole({}, *asked);
  time_histogram foreign = whole.fresh();
  if (foreign.add_packed(input)) (void)to_json(foreign, {}, {}, {3, false});
  time_histogram even = whole.fresh();
  time_histogram odd = whole.fresh();
  for (std::size_t n = 0; !input.empty(); ++n) {
    const record_view line{{}, "web", take_until(input, '\n')};
    whole.add(line);
    if (n % 2 == 0) {
      even.add(line);
    } else {
      const std::string stand_in(odd.stand_in(line));
      odd.add_stand_in({{}, "web", stand_in});
    }
  }
  if (!odd.add_packed(even.pack())) std::abort();
  if (to_json(whole, {}, {}, {3, false}) != to_json(odd, {}, {}, {3, false})) std::abort();
  if (const auto* const sorted = whole.table_as<sort_table>()) {
    const auto& merged = *odd.table_as<sort_table>();
    if (sorted->report(0) != merged.report(0)) std::abort();
    if (!std::ranges::equal(sorted->sorted_keys(), merged.sorted_keys(), {}, &sort_key::value,
                            &sort_key::value)) {
      std::abort();
    }
  }
  return 0;
}
