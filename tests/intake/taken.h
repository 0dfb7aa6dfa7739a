// Provides test helpers that collect the records which a decoder produces from a request body.
#pragma once

#include <string>
#include <vector>

#include "oklog/intake/delivery.h"

namespace oklog::intake {

inline constexpr std::uint64_t test_now_ms = 1'797'835'600'000;  // 2026-12-21T06:46:40Z

inline delivery_options test_terms() {
  delivery_options t;
  t.topic = "web";
  t.sender = "agents\n10.0.0.1";
  t.labels = {{"host", "10.0.0.1"}};
  t.now_ms = test_now_ms;
  t.since_ms = test_now_ms - 3'600'000;
  t.latest_ms = test_now_ms + 300'000;
  t.salt = 7;
  return t;
}

struct taken_record {
  ulid id;
  std::string text;
  std::string labels;  // "host=web1 index=logs"
};

inline std::vector<taken_record> take_all(delivery& from) {
  std::vector<taken_record> out;
  for (const batch& b : from.take_records()) {
    b.for_each([&](const record_view& r) {
      taken_record one{r.id, std::string(r.text), {}};
      for (const label& l : (*r.labels)->all()) {
        one.labels += (one.labels.empty() ? "" : " ") + l.name + "=" + l.value;
      }
      out.push_back(std::move(one));
    });
  }
  return out;
}

}  // namespace oklog::intake
