// A forwarder's connection to one ingester, which takes lines and says nothing but its farewell
// (and, to a sender that it refuses, the reason). Its tasks share it: a connection that was left
// may still have lines to deliver.
#pragma once

#include <memory>
#include <string>

#include "oklog/env/env.h"
#include "oklog/env/event.h"

namespace oklog::node {

struct ingester_link {
  env::endpoint place;
  std::unique_ptr<env::stream> stream;
  std::string piece;            // what it is being given, and of that:
  std::size_t given = 0;        // up to here it is with the kernel, or will be
  boot_time moved;              // when the kernel last took some
  bool has_choice = false;      // there are other ingesters
  boot_time until{};            // then another is looked for, though this one does well
  bool being_replaced = false;  // which is being done
  bool used = false;            // it has taken lines
  bool writing = false;         // send_piece() is under way
  bool aside = false;           // it stands still: it gets no more than `given`
  bool broken = false;          // a write failed
  bool leaving = false;         // it has said, or shown, that it takes no more
  bool refused = false;         // it has said that it takes nothing of this connection
  bool foreign = false;         // it is no ingester, but an HTTP server
  bool clean = false;           // it closed in order
  bool ended = false;
  bool delivered = false;  // its machine has all that the kernel had taken

  // Whether the last that it was given ends a line.
  bool between_lines() const { return given > 0 && piece[given - 1] == '\n'; }
  // Another is to get the next lines: it takes none, or has had its time.
  bool to_be_left() const { return writing || being_replaced; }
  // Everything that was sent is where its port promises, as far as plain lines can tell.
  bool confirmed() const { return ended && clean && delivered && !broken; }
};
using link_ptr = std::shared_ptr<ingester_link>;

// Each notifies `news` of what changes, which outlives the task.

// Until its last word.
env::awaitable<void> listen_to(env::environment env, link_ptr link, env::event& news);
// Closes it where its machine is gone and says nothing.
env::awaitable<void> leave_deserted(env::environment env, link_ptr link);
// Gives it its piece, line by line as far as that matters: no more of it once it says farewell.
// REQUIRES: link->writing, set by the caller.
env::awaitable<void> send_piece(env::environment env, link_ptr link, env::event& news);
// Half-closes and waits until the ingester, having kept everything, closes. One that stops closes
// first: then what is still on its way must have come to it.
env::awaitable<void> half_close_and_wait(env::environment env, link_ptr link, duration patience,
                                         env::event& news);

}  // namespace oklog::node
