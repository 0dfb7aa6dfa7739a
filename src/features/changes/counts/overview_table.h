// The aggregate for pass 1, which counts all lines by service and time bucket. It discards detail
// when it exceeds its memory limit.
#pragma once

#include <map>

#include "features/changes/counts/questions.h"
#include "features/changes/counts/service_table.h"

namespace oklog::changes {

inline constexpr std::size_t overview_bytes_max = std::size_t{40} * 1024 * 1024;
inline constexpr std::size_t overview_services_max = 2048;

class overview_table final : public block_table {
 public:
  explicit overview_table(std::shared_ptr<const overview_spec> asked,
                          std::size_t bytes_max = overview_bytes_max)
      : asked_(std::move(asked)), bytes_max_(bytes_max) {}
  overview_table(const overview_table&) = delete;
  overview_table& operator=(const overview_table&) = delete;

  const block_question& question() const override { return *asked_; }
  void add_line(const counted_line& line) override;
  result<> add_block(const shaped_lines& block) override;
  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;
  std::size_t bytes() const override { return measured_ + unmeasured_; }

  overview to_overview() const;

 private:
  service_table& service(std::string_view name);
  bool has_room_for(std::string_view service) const;
  void note_growth(std::size_t bytes);
  void measure();

  std::shared_ptr<const overview_spec> asked_;
  std::size_t bytes_max_;
  unsigned coarseness_ = 0;
  service_limits limits_{0};
  // To save memory, only services whose hash ends in this many zero bits are kept, in every table.
  std::uint8_t service_zeros_ = 0;
  std::map<std::string, service_table, std::less<>> services_;
  std::size_t measured_ = 0;
  std::size_t unmeasured_ = 0;  // Estimated bytes added since the last measurement.
};

}  // namespace oklog::changes
