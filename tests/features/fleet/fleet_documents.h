// Writes fleet documents as a user would on a single node.
#pragma once

#include <catch2/catch.hpp>
#include <string>

#include "oklog/document/document.h"

namespace oklog::fleet {

struct writer {
  document::document_set all;
  std::uint64_t clock = 1;

  document::version write(const std::string& kind, const std::string& name, std::string text,
                          bool deleted = false) {
    const document::title of{kind, name};
    const document::edition* const now = all.find(of);
    document::edition next;
    next.author = "ann";
    next.text = std::move(text);
    next.deleted = deleted;
    if (now != nullptr) next.before = now->at;
    const auto done = all.write(of, next, ulid::make(++clock, 1, 1));
    REQUIRE(done);
    return done->at;
  }
  document::version input(const std::string& name, std::string text) {
    return write("input", name, std::move(text));
  }
  document::version remove(const std::string& kind, const std::string& name) {
    return write(kind, name, "", true);
  }
};

}  // namespace oklog::fleet
