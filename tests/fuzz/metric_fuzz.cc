// Fuzzes metric queries. The input is a query followed by lines, one for each second. The result
// must not depend on how the lines are divided. The lines are also parsed as another node's
// serialized table.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/sampler.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/base/text.h"

namespace {

using namespace oklog;
using namespace oklog::logql;

// Adds line n to table n modulo `nodes`, and serializes each table before merging it.
series_table sampled(const sampler& s, std::string_view lines, std::size_t nodes) {
  const labels_ptr labels = std::make_shared<const label_set>(std::vector<label>{{"app", "a"}});
  const sample_request& q = s.question();
  std::vector<series_table> parts(nodes, series_table(q.needs));
  sampler_run run(s);
  for (std::uint64_t n = 0; !lines.empty(); ++n) {
    run.add({ulid::make(n * 1000, 1, n), "t", take_until(lines, '\n'), false, &labels},
            parts[n % nodes]);
  }
  series_table all(q.needs);
  for (const series_table& part : parts) {
    std::string packed;
    part.pack(packed);
    bytes_reader in(packed);
    series_table received(q.needs);
    if (!received.unpack(in, q.axis.spans())) std::abort();
    all.add(received);
  }
  return all;
}

std::string answer(const metric_plan& plan, const std::vector<series_table>& tables) {
  std::vector<const series_table*> pointers;
  pointers.reserve(tables.size());
  for (const series_table& table : tables) pointers.push_back(&table);
  const result<metric_result> r = plan.evaluate(pointers, false);
  if (!r) return r.error().what;
  std::string json;
  append_result_json(json, *r);
  return json;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view input(reinterpret_cast<const char*>(data), size);
  const result<expression> parsed = parse(take_until(input, '\n'));
  const metric* m = parsed ? std::get_if<metric>(&*parsed) : nullptr;
  if (m == nullptr) return 0;
  const result<metric_plan> plan = metric_plan::make(*m, {0, 40'000, 2000});
  if (!plan) return 0;

  std::vector<series_table> whole;
  std::vector<series_table> divided;
  std::vector<series_table> foreign;
  for (const sample_request& q : plan->questions()) {
    const result<sample_request> received = parse_saved_query(to_text(q));
    if (!received || received->axis != q.axis || received->needs != q.needs) std::abort();
    const result<sampler> s = sampler::make(q, {}, 0);
    if (!s) return 0;
    whole.push_back(sampled(*s, input, 1));
    divided.push_back(sampled(*s, input, 3));
    bytes_reader in(input);
    if (!foreign.emplace_back(q.needs).unpack(in, q.axis.spans())) foreign.back() = whole.back();
  }
  if (answer(*plan, whole) != answer(*plan, divided)) std::abort();
  (void)answer(*plan, foreign);
  return 0;
}
