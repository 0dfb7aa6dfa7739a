// What nodes report, in Chinese.

// By the codes of src/node/notices.h.
export const noticesZh: Record<string, string> = {
  trash_uses_space: "回收区占用 {n} MiB，到 -store.segment-purge 期满后释放；删除 {path} 中的 *.trashed 和 *.released 可立即腾出空间",
  disk_filling: "按当前速度，{path} 所在磁盘将在 {time}后写满；请腾出空间，或缩短保留期限（`oklog keep`、-store.segment-retain）",
  topic_grew: "自 {since} 起，主题 {topic} 多出 {mb} MB 文本，来自 {hosts}；请停止发送方。如需删除该主题此后的所有日志，请运行 `{command}`",
  topic_largest: "没有主题异常增长；最大的是 {topic}，来自 {hosts}。如需删除其较早的日志，请运行 `{command}`",
  size_limits_reach: "受 -store.segment-retain-size 限制，没有规则的主题只保留到 {since}（{reach}，而非 {time}）",
  size_halved_reach: "一天之内，-store.segment-retain-size 使没有规则的主题的历史减半：只保留到 {since}（{reach}，而非 {time}）。请停止大量写入的发送方，或提高上限；已删除的日志在回收区保留 {trash}",
  size_cuts_rule: "-store.segment-retain-size 缩短了主题 {topic} 的保留期限：其日志仅自 {since} 起完整（{reach}，而非 {time}）。请提高上限，或少保留一些（`oklog keep`）；已删除的日志在回收区保留 {trash}",
  size_cut_rule_earlier: "主题 {topic} 的日志仅自 {since} 起完整（{reach}，而非 {time}），更早的已因 -store.segment-retain-size 被删除",
  write_failing: "磁盘拒绝写入，节点正在重试；请先修复磁盘再重启节点，因为部分日志可能只在内存中",
  queue_damaged: "接收队列中有 {n} 个文件无法完整读取（名称见节点日志）；请查看 {path}/quarantine，处理完后删除其中的文件",
  segments_missing: "节点停止期间有 {n} 个数据文件消失；请停止节点，将文件放回 {path} 后再启动；如已丢失，请删除 {path}/quarantine/missing-segments",
  files_quarantined: "{path}/quarantine 中有 {n} 个损坏的文件，内容尚不清楚；正在向其他存储节点查询。不再需要时请删除其中剩余的文件",
  files_unreadable: "节点启动时有 {n} 个数据文件无法读取（名称见节点日志）；请修复磁盘，然后重启节点",
  segments_damaged: "{n} 个数据文件已损坏；其他节点上有副本的会自动替换，仍可读取的部分会保留到期满",
  only_copy_damaged: "{n} 个数据文件已损坏；这是唯一的存储节点，丢失的日志无法恢复。仍可读取的部分会保留到期满",
  topic_forbidden: "{sender} 推送的部分日志被拒绝，因为它无权写入相应的主题，例如 {topic}；请把这些主题加入访问文件中它的那一行，或停止发送",
  too_many_topics: "本节点已达到每小时 {n} 个主题的上限，已让 {sender} 稍后重发新主题（例如 {topic}）的日志；请改用取值较少的标签来生成主题",
  topics_need_upgrade: "这些节点不能根据标签生成主题，会拒绝此类推送或把它们放入同一个主题；请升级：{nodes}",
  too_few_stores: "日志暂未入库：{alive} 个存储节点可接收副本，需要 {wanted} 个；接收节点会保留收到的日志。请启动缺少的存储节点，或添加新节点。若只想保留单个存储节点，请设置 -store.segment-replication-factor 1",
  queue_stalled: "已有 {time} 没有存储节点从本节点的队列取走日志；这些日志是安全的，也可以搜索。请查看存储节点的日志，并确认它们能连上本节点",
  buffer_time_left: "按当前速度，{id} 的接收空间还能维持 {time}",
  under_replicated: "{n} 个分区副本不足，最早的始于 {oldest}",
  repairing: "{n} 个分区副本不足，最早的始于 {oldest}；副本会自动补齐（离线节点的副本在 -store.repair-after 之后补齐）",
  factors_differ: "各存储节点设置的副本数不同（{factors}），以最大值为准；请将 -store.segment-replication-factor 设为一致",
  single_store: "只有一个存储节点，因此所有日志只有一份副本；有 {n} 个存储节点后会保留 {n} 份",
  draining: "存储节点正在清空，还有 {n} 个分区待移交；运行 `oklog drain -cancel {id}` 可恢复使用",
  drained: "存储节点已清空，可以停止；运行 `oklog drain -cancel {id}` 可恢复使用",
  columns_would_save: "按列存储结构化日志约可节省 {percent} % 的磁盘空间：请用 -store.columns on 启动任一存储节点（此后旧版本将无法打开这些数据），或用 -store.columns off 继续存为文本",
  columns_turned_off: "位于 {api} 的 {id} 曾以 -store.columns off 启动，因此所有存储节点都写入文本；如需按列存储，请用 -store.columns on 启动它",
  columns_wait_for_store: "在位于 {api} 的 {id} 得知要按列存储之前，所有存储节点都写入文本：请重新启动它；如果它不再回来，请运行 `oklog forget {id}`",
  members_suspect: "{n} 个节点未响应",
  member_dead: "{id}（{api}）已离线：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  member_kept_lines: "{id}（{api}）在交出全部日志前已停止：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  member_not_seen: "{id}（{api}）一天以来（或自本节点启动以来）没有消息：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  member_stopped: "{id}（{api}）已停止：请重新启动；如不再恢复，请运行 {command}，其副本会立即在其他节点上重建",
  member_replaced: "{api} 现在是 {other}，原来是 {id}：如原节点的磁盘已彻底损坏，请运行 {command}",
  replacing_copies: "{id} 的副本正在其他存储节点上重建；完成之前它会显示为缺失",
  cannot_replace_copies: "{id} 的副本无法重建：有 {running} 个存储节点在运行，需要 {wanted} 个。请添加存储节点；或以更小的 -store.segment-replication-factor 重启所有存储节点，再运行 {command}",
  only_copy_missing: "已有 {n} 个存储节点离线，{id} 可能存有部分日志的唯一副本：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  queue_changed: "{id}（{api}）的 -ingest.path 与之前不同：请停止节点，将原目录挂载或移回该处后再启动；仅当原目录已彻底丢失时，才运行 {command}",
  queue_changed_node_down: "原先位于 {api} 的节点，其 -ingest.path 与之前不同：请停止节点，将原目录挂载或移回该处后再启动；仅当原目录已彻底丢失时，才运行 {command}",
  absent_store_factor: "{id} 要求 {n} 份副本，但它未在运行：如不再恢复，请运行 {command}",
  clock_jumped: "系统时钟发生跳变，{time}内不会按期限或大小删除日志；如时钟正确，请停止节点，删除 {path}/clock-jumped，再重新启动",
  clock_ahead: "存储节点 {id} 的时钟比 {other} 快 {time}；其中一个不准",
  clock_behind: "存储节点 {id} 的时钟比 {other} 慢 {time}；其中一个不准",
  peer_clock_refused: "{ip} 上的节点因时钟不一致被拒绝（{reason}）；请校正不准的时钟",
  no_access_control: "任何能访问此节点的人都可以读取、写入和删除所有内容；如需限制，请使用访问文件（-access）：`oklog token ops -may admin` 会输出其第一行",
  access_file_invalid: "访问文件无法使用，仍沿用上一个有效版本：{reason}",
  open_line_clients: "{clients} 仅靠访问文件中的 open 行获得访问：删除该行之前，请先为其发放令牌（`oklog token`）",
  open_line_nodes: "以下节点尚无法验证身份，仅靠 open 行获得访问：{nodes}；请升级它们，并配置相同的 -cluster.keyring",
  tokens_unencrypted: "{clients} 以明文发送令牌，网络中的其他人可以读取；请使用 https:// 和 tls:// 地址",
  tls_files_invalid: "新的 TLS 文件无法使用，仍沿用上一组有效文件：{reason}",
  certificate_expired: "证书 {file} 已于 {day} 过期：更换之前，客户端会拒绝与此节点建立 TLS 连接",
  certificate_expiring: "证书 {file} 将于 {day} 过期：请替换该文件，节点会自动重新加载",
  not_ready: "{detail}",
  port_crowded: "端口连接过多：{detail}",
  standing_query_stuck: "告警或转发停滞：{detail}",
  fleet_problem: "采集端异常：{detail}",
  local_input_failing: "本机日志采集失败：{detail}",
  foreign_node_refused: "已拒绝其他集群的节点：{detail}",
  labels_waiting: "暂时无法保存标签：{detail}",
  old_node_excluded: "有节点版本过旧：{detail}",
  upgrade_incomplete: "升级尚未完成：{detail}",
  bucket_away: "无法连接存储桶 {url}：{reason}。在此期间旧日志留在磁盘上，需要存储桶的查询结果不完整",
  bucket_refuses: "无法使用存储桶 {url}：{reason}。在此期间旧日志留在磁盘上，需要存储桶的查询结果不完整",
  bucket_not_listable: "存储桶 {url} 可以写入，但无法列出：请为密钥授予 s3:ListBucket。在此期间旧日志留在磁盘上，需要存储桶的查询结果不完整。原因：{reason}",
  bucket_read_only: "存储桶 {url} 可以搜索，但无法写入：{reason}。在此期间旧日志留在磁盘上",
  bucket_reads_failing:
    "查询无法读取存储桶 {url}，结果不完整；最近失败的对象是 {key}：{reason}",
  bucket_objects_archived:
    "存储桶中有 {n} 个对象处于归档存储类别（GLACIER 或 DEEP_ARCHIVE），无法查询。请删除转移对象的生命周期规则，然后恢复对象并复制到其他存储类别。不要删除它们：日志并未丢失",
  bucket_keeps_versions:
    "存储桶 {url} 会保留对象的旧版本。只有擦除才会删除旧版本，因此除非有生命周期规则清理非当前版本，否则到期删除不会释放空间",
  bucket_versions_remain:
    "存储桶中的旧版本可能仍含有 {n} 次擦除的日志，例如 {id}：{reason}",
  bucket_room_left: "日志无法移入存储桶；按当前速度，{path} 所在磁盘还能维持 {time}，之后发送方将等待",
  bucket_clock_differs: "存储桶与此节点的时钟相差 {time}；是否过期以较早的时钟为准。请校正错误的时钟",
  bucket_missing_on_store: "位于 {api} 的 {id} 没有存储桶，会直接删除旧日志，也无法搜索存储桶；请用 -bucket {url} 启动它",
  bucket_differs_on_store: "位于 {api} 的 {id} 的存储桶不是 {url}；请将 -bucket 设为一致",
  bucket_times_differ: "位于 {api} 的 {id} 的 -bucket.keep 或 -bucket.hold 与此节点不同；请设为一致",
  bucket_waits_for_upgrade: "这些节点升级后才会开始上传：{nodes}。在此期间旧日志留在磁盘上",
  bucket_waits_for_cluster: "集群获得 ID 并确认所有节点后才会开始上传；单个新节点最多等待 10 分钟",
  bucket_uploading: "{n} 个分区（{mb} MB）等待上传，最早的始于 {oldest}",
  bucket_uploads_behind: "{n} 个分区已到期但尚未上传，仍留在磁盘上，最早的始于 {oldest}；如持续如此，请检查节点日志及其与存储桶的连接",
  bucket_upload_failing: "分区 {partition} 无法上传或读回：{reason}。它会留在磁盘上，稍后重试",
  case_copies_missing:
    "案件 {name} 只有 {copies} 份副本，应有 {wanted} 份；有足够的存储节点运行且有空间（-store.cases-max）后会自动补齐。请查看 `oklog case show {name}`",
  case_files_missing:
    "案件 {name} 有 {n} 个文件不在任何运行中的存储节点上，结果不完整；请启动缺失的存储节点，或从备份恢复某个存储节点的 cases/ 并重启它",
  bucket_objects_lost: "存储桶丢失了 {n} 个对象（{names}），相应时段的查询结果不完整。如有删除对象的生命周期规则，请移除。磁盘上仍有的会重新上传；其余的请放回，或运行 `oklog bucket accept-loss`",
  bucket_objects_changed: "存储桶中有 {n} 个对象已损坏（{names}）。磁盘上仍有的会重新上传；其余的请放回，或运行 `oklog bucket accept-loss`",
  bucket_objects_incomplete: "存储桶中有 {n} 个对象（{names}）缺少已损坏的日志，相应时段的查询结果不完整，直到运行 `oklog bucket accept-loss`",
  bucket_lists_lost: "存储桶丢失了 {n} 天的清单（{names}），相应时段的查询结果不完整。如有删除对象的生命周期规则，请移除，然后运行 `oklog bucket accept-loss`",
  bucket_list_unreadable: "存储桶中 {day} 的清单无法读取，相应时段的查询结果不完整：{reason}",
  bucket_lists_failing: "存储桶的清单无法更新，日志可能保留得更久：{reason}",
  bucket_deletions_refused: "{n} 个旧对象无法删除，例如 {name}：{reason}。请检查密钥权限和对象锁；每天会重试",
  bucket_time_shortened: "自 {when} 起，存储桶的保留期限将从 {from} 改为 {to}，届时永久删除 {n} 个对象；如需撤销，请在此之前用 -bucket.keep {from} 重启存储节点",
  bucket_adopted_cluster_runs: "集群 {id} 已被接管，但仍在写入存储桶；请停止其节点，或删除 {key} 以撤销接管",
  bucket_week_failing: "自 {from} 起一周的索引无法生成：{reason}。日志没有丢失，但搜索会更慢；稍后重试",
  bucket_has_other_clusters: "存储桶中还有 {n} 个其他集群（{ids}）的日志，此集群不会读取或删除；如需接替其中之一，请运行 `oklog bucket adopt ID`",
  erasure_overdue: "擦除 {id} 超过一小时仍未完成，正在等待 {places}；请查看 `oklog erase list {id}`",
  erasure_full: "擦除 {id} 的清单已达上限，之后迟到的匹配日志会被保留；请查看 `oklog erase list {id}`",
  erasure_stopped: "此版本对擦除 {id} 的条件理解不同，之后的匹配日志会被保留；请重新擦除，再运行 `oklog erase end {id}`",
  erasure_damaged: "{file} 已损坏，且尚无其他节点发来该擦除记录，被擦除的日志可能重新出现；请启动其他节点，或从备份恢复该文件",
  keep_disk_pending: "约 {time}后，主题 {topic} 在磁盘上的保留期限将从 {from} 改为 {to}；如需撤销，请运行 `{command}`",
  keep_bucket_pending: "约 {time}后，主题 {topic} 在存储桶中的保留期限将从 {from} 改为 {to}；如需撤销，请运行 `{command}`",
  keep_bucket_ending: "约 {time}后，主题 {topic} 将不再保留在存储桶中；如需撤销，请运行 `{command}`",
  keep_deletes_objects: "约 {time}后，主题 {topic} 的保留期限将从 {from} 改为 {to}，存储桶中较早的对象随后将被永久删除；如需撤销，请运行 `{command}`",
  keep_deletes_objects_soon: "自 {when} 起，主题 {topic} 的保留期限将从 {from} 改为 {to}，届时从存储桶永久删除 {n} 个对象；如需撤销，请运行 `{command}`",
  keep_waits_for_upgrade: "这些节点升级后，`oklog keep` 的规则才会生效：{nodes}",
  keep_rule_unreadable: "此版本无法读取规则 {name}，仍使用之前的期限；请升级此节点，或重新设置规则",
  keep_rules_unsure: "规则可能已更改；联系上其他节点之前（最多 {time}）不会删除旧日志",
  keep_audit_too_short: "oklog-audit 必须至少保留 30 天，不能是 {time}",
  keep_too_short: "{time} 太短：日志按整小时删除。m 表示分钟，几个月请写成天数，例如 90d",
  keep_no_bucket: "集群没有存储桶：请用 -bucket 启动存储节点，或只设置磁盘期限",
  keep_bucket_too_short: "存储桶期限（{bucket}）短于磁盘期限（{disk}）；两者都从日志写入时算起",
  keep_too_many_rules: "规则已达上限（{max}）；请先删除一条",
  keep_alert_needs: "告警 {name} 需要最近 {time} 的日志",
  keep_transfer_behind: "持续发送 {name} 尚未发送最近 {time} 的日志",
  keep_transfer_stopped: "持续发送 {name} 未运行，可能还需要更早的日志",
  keep_agent_behind: "{host} 上的采集端尚未发送最近 {time} 的日志，过晚到达的日志会被丢弃",
  keep_more_agents_behind: "另有 {n} 个采集端也有积压",
  keep_unseen_topic: "没有主题 {topic} 的日志；请用 `oklog topics` 检查拼写",
  keep_leaves_bucket: "主题 {topic} 将不再上传，存储桶中已有的日志也会删除（与其他主题存放在一起的除外）。如需保留，请运行 `{command}`",
  keep_older_lines_stay: "规则只对新日志生效：已有 {n} 行与保留更久的主题存放在一起，最迟保留到 {until}，其中 {overdue} 行已超过 {time}。如需清除超过该期限的日志，请运行 `{command}`",
  keep_older_objects_stay: "存储桶中有 {n} 个对象同时存有 {topic} 和保留更久的主题，最迟保留到 {until}。如需清除超过 {time} 的日志，请运行 `{command}`",
  keep_disk_waits_for_bucket: "存储桶收齐一整天之前，日志会留在磁盘上，最多 31 小时",
  keep_will_not_fit: "按当前速度磁盘空间不够；请扩容，或缩短 {topic} 或其他主题的磁盘期限",
  keep_not_counted: "未计入：{detail}",
};

// Refusals of changes, by the codes of include/oklog/{http,fleet}/refusals.h.
export const refusalsZh: Record<string, string> = {
  page_needs_known_host: "仅当页面通过 IP 地址、localhost 或 -api.host 中的名称打开时，才能在此修改",
  search_needs_upgrade: "节点 {node} 的版本较旧，会把此搜索当作匹配所有行：请先升级所有节点，或只用词语和条件，不用括号和冒号",
  invalid_tag: "{member}：“{tag}”不是有效的标签：最多 64 个字母、数字和 _ . : / -，以字母或数字开头",
  invalid_host: "{member}：“{host}”不是有效的主机，应为 web1 或 db* 之类的名称",
  share_cannot_grow: "版本 {version} 在部分机器上无法运行（{who}），不能扩大范围：请先保存可运行的版本，或移除这些机器",
  new_needs_upgrade: "节点 {node} 的版本较旧，无法发现新模式：请先升级所有节点",
  invalid_title: "标题应为 1 至 {max} 个字符，且不含控制字符",
  query_too_long: "搜索过长，无法保存：上限为 {max} 字节",
  too_many_panels: "一个看板最多有 {max} 个面板",
  topic_not_allowed: "其中包含您无权读取的主题 {topic}",
  saved_read_only: "它搜索所有主题，而您只能读取部分主题：请另存一份副本",
  name_taken: "该名称已被您无权查看的内容占用，请换一个",
  saved_limit: "保存的搜索和看板最多 1,000 个、共 4 MiB，名称（含已删除的）最多 10,000 个：请先删除一个，必要时沿用其名称",
  saved_needs_upgrade: "历史版本已满：所有节点升级后才能再修改搜索和看板",
};

// By their English: sentences that come without a code, and all that older nodes send, so none of these
// may be removed. The first match counts: of two that begin alike, put the longer one first.
export const saidZh: Record<string, string> = {
  "answers may lack records: {who}": "搜索结果可能缺少日志：{who}",
  "answers are complete without {who}": "搜索结果仍完整，但缺少{who}",
  "{id} did not answer: {why}; if it is down, start it again": "{id} 未响应：{why}；如已停止，请重新启动",
  "nothing is consumed: {alive} accepts copies, {wanted} are wanted, and {advice}":
    "日志暂未入库：{alive}可接收副本，需要 {wanted} 个；接收节点会保留收到的日志。请启动缺少的存储节点，或添加新节点。若只想保留单个存储节点，请设置 -store.segment-replication-factor 1",
  "nothing is consumed: {alive} accept copies, {wanted} are wanted, and {advice}":
    "日志暂未入库：{alive}可接收副本，需要 {wanted} 个；接收节点会保留收到的日志。请启动缺少的存储节点，或添加新节点。若只想保留单个存储节点，请设置 -store.segment-replication-factor 1",
  "{n} store": "{n} 个存储节点",
  "{n} stores": "{n} 个存储节点",
  "{id} at {api} is dead: start it again; only if its disk is gone for good, run {command}":
    "{id}（{api}）已离线：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  "{id} at {api} was stopped before others had all that it took: start it again; only if its disk is gone for good, run {command}":
    "{id}（{api}）在交出全部日志前已停止：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  "{id} at {api} was not heard for a day, or since this node started: start it again; only if its disk is gone for good, run {command}":
    "{id}（{api}）一天以来（或自本节点启动以来）没有消息：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  "{id} at {api} was stopped: start it again, or, if it is not coming back, run {command}, and the copies that it held are replaced at once":
    "{id}（{api}）已停止：请重新启动；如不再恢复，请运行 {command}，其副本会立即在其他节点上重建",
  "the copies that {id} held are being replaced on the other stores; it is reported as missing until that is done":
    "{id} 的副本正在其他存储节点上重建；完成之前它会显示为缺失",
  "the copies that {id} held cannot be replaced, because {n} running and {wanted} copies are wanted: {advice}":
    "{id} 的副本无法重建：运行中的存储节点不足 {wanted} 个。请添加存储节点",
  "{id} may have held the only copy of some records, since {n} gone: start it again; only if its disk is gone for good, run {command}":
    "{id} 可能存有部分日志的唯一副本：请重新启动；仅当其磁盘已彻底损坏时，才运行 {command}",
  "{n} member does not answer": "{n} 个节点未响应",
  "{n} members do not answer": "{n} 个节点未响应",
  "{n} partition has fewer copies than wanted, the oldest from {time}; they are made by themselves, {rest}":
    "{n} 个分区副本不足，最早的始于 {time}；副本会自动补齐",
  "{n} partitions have fewer copies than wanted, the oldest from {time}; they are made by themselves, {rest}":
    "{n} 个分区副本不足，最早的始于 {time}；副本会自动补齐",
  "{n} partition has fewer copies than wanted, the oldest from {time}": "{n} 个分区副本不足，最早的始于 {time}",
  "{n} partitions have fewer copies than wanted, the oldest from {time}": "{n} 个分区副本不足，最早的始于 {time}",
  "the disk of {path} will be full in {time} at the current rate; make room, or keep less (-store.segment-retain)":
    "按当前速度，{path} 所在磁盘将在 {time}后写满；请腾出空间，或缩短保留期限（`oklog keep`、-store.segment-retain）",
  "the disk of {path} is nearly full: {free} bytes are free, {reserve} are kept in reserve":
    "{path} 所在磁盘即将写满：剩余 {free} 字节，其中 {reserve} 字节为预留空间",
  "the ingester of {id} has room for {time} at the current rate": "按当前速度，{id} 的接收空间还能维持 {time}",
  "{n} minute": "{n} 分钟",
  "{n} minutes": "{n} 分钟",
  "{n} hour": "{n} 小时",
  "{n} hours": "{n} 小时",
  "the store's trash holds {n} MiB until -store.segment-purge is over; deleting *.trashed and *.released in {path} makes room at once":
    "回收区占用 {n} MiB，到 -store.segment-purge 期满后释放；删除 {path} 中的 *.trashed 和 *.released 可立即腾出空间",
  "cannot write to {path}: {why}": "无法写入 {path}：{why}",
  "make room on the disk": "请腾出磁盘空间",
  "the disk refuses what the ingester writes, and it keeps trying; {advice}":
    "磁盘拒绝写入，节点正在重试；请先修复磁盘再重启节点，因为部分日志可能只在内存中",
  "{n} segment of the ingester's queue cannot be read in full (its log names them); look into {path}, and delete {rest}":
    "接收队列中有 {n} 个文件无法完整读取（名称见节点日志）；请查看 {path}，处理完后删除其中的文件",
  "{n} segments of the ingester's queue cannot be read in full (its log names them); look into {path}, and delete {rest}":
    "接收队列中有 {n} 个文件无法完整读取（名称见节点日志）；请查看 {path}，处理完后删除其中的文件",
  "{n} segment is damaged; {rest}": "{n} 个数据文件已损坏；其他节点上有副本的会自动替换，仍可读取的部分会保留到期满",
  "{n} segments are damaged; {rest}": "{n} 个数据文件已损坏；其他节点上有副本的会自动替换，仍可读取的部分会保留到期满",
  "{n} file of the store could not be read when the node started (its log names them); {rest}":
    "节点启动时有 {n} 个数据文件无法读取（名称见节点日志）；请修复磁盘，然后重启节点",
  "{n} files of the store could not be read when the node started (its log names them); {rest}":
    "节点启动时有 {n} 个数据文件无法读取（名称见节点日志）；请修复磁盘，然后重启节点",
  "{n} segment file of the store disappeared while the node was stopped (its answers name them); stop the node, put them back into {path} and start it again, or, if they are lost, delete {file}":
    "节点停止期间有 {n} 个数据文件消失；请停止节点，将文件放回 {path} 后再启动；如已丢失，请删除 {file}",
  "{n} segment files of the store disappeared while the node was stopped (its answers name them); stop the node, put them back into {path} and start it again, or, if they are lost, delete {file}":
    "节点停止期间有 {n} 个数据文件消失；请停止节点，将文件放回 {path} 后再启动；如已丢失，请删除 {file}",
  "{n} damaged file is in {path}, and it is not known yet what it held; {rest}":
    "{path} 中有 {n} 个损坏的文件，内容尚不清楚；正在向其他存储节点查询",
  "{n} damaged files are in {path}, and it is not known yet what they held; {rest}":
    "{path} 中有 {n} 个损坏的文件，内容尚不清楚；正在向其他存储节点查询",
  "the clock has jumped, so nothing is deleted for its age or size for another {time}; if the clock is right, stop the node, delete {file}, and start it again":
    "系统时钟发生跳变，{time}内不会按期限或大小删除日志；如时钟正确，请停止节点，删除 {file}，再重新启动",
  "the store is being drained, with {n} left to hand over; {command} puts it back into service":
    "存储节点正在清空；运行 {command} 可恢复使用",
  "the store is drained: it holds nothing, and can be stopped; {command} puts it back into service":
    "存储节点已清空，可以停止；运行 {command} 可恢复使用",
  "there is one copy of everything, because this is the only store; {n} are made once there are {m} stores":
    "只有一个存储节点，因此所有日志只有一份副本；有 {m} 个存储节点后会保留 {n} 份",
  "stores are set to different numbers of copies ({numbers}), and the largest applies; {advice}":
    "各存储节点设置的副本数不同（{numbers}），以最大值为准；请将 -store.segment-replication-factor 设为一致",
  "the clock of store {id} is {time} ahead of that of {other}; one of the two is wrong":
    "存储节点 {id} 的时钟比 {other} 快 {time}；其中一个不准",
  "the clock of store {id} is {time} behind that of {other}; one of the two is wrong":
    "存储节点 {id} 的时钟比 {other} 慢 {time}；其中一个不准",
  "its clock differs by {time} from the other nodes' clocks": "其时钟与其他节点相差 {time}",
  "the node is shutting down": "节点正在停止",
  "the node is starting": "节点正在启动",
  "ingeststore {id} at {api}: {why}": "节点 {id}（{api}）：{why}",
  "store {id} at {api}: {why}": "存储节点 {id}（{api}）：{why}",
  "ingester {id} at {api}: {why}": "接收节点 {id}（{api}）：{why}",
  "dead since {time}: what it took from {first} to {last} may be missing":
    "自 {time} 起离线；可能缺少它在 {first} 至 {last} 接收的日志",
  "dead since {time}: what it took until {last} may be missing":
    "自 {time} 起离线；可能缺少它在 {last} 之前接收的日志",
  "{why}: what it took from {first} to {last} may be missing":
    "{why}；可能缺少它在 {first} 至 {last} 接收的日志",
  "{why}: what it took until {last} may be missing": "{why}；可能缺少它在 {last} 之前接收的日志",
  "dead since {time}": "自 {time} 起离线",
  "left {time}": "于 {time} 退出",
  "away since {time}": "自 {time} 起离线",
  "not heard of for a day, or since this node started": "一天以来（或自本节点启动以来）没有消息",
  "was not asked": "未被查询",
  "connect to {address}: no answer within {time}": "连接 {address} 超时（{time}）",
  "connect to {address}: Connection refused": "{address} 拒绝连接",
  "connect to {address}: {why}": "无法连接 {address}：{why}",
  "{what}: no answer within {time}": "{time} 内没有响应（{what}）",
  "ingester {address} cannot be reached: its lines will follow when it can":
    "无法连接接收节点 {address}：恢复后会补上它的日志",
  "segment {name}; its file is gone": "数据文件 {name} 已丢失",
  "{n} more segments whose files are gone": "另有 {n} 个数据文件已丢失",
  "some of segment {name}; it is damaged ({why})": "数据文件 {name} 的一部分已损坏（{why}）",
  "some of {n} more damaged segments": "另有 {n} 个数据文件部分损坏",
  "{n} files of the store could not be read when it was started": "启动时有 {n} 个数据文件无法读取",
  "{n} damaged files lie in the store's quarantine": "隔离区中有 {n} 个损坏的文件",
  "another node has the same id, of a copied directory: only one of them is asked":
    "另一节点因目录被复制而有相同的标识：只会查询其中一个",
  "this node's store is not admitted yet: it may not know all others":
    "本节点的存储尚未加入集群：它可能不认识所有其他节点",
  "this node does not know all others yet; a new cluster listens for half a minute":
    "本节点尚未认识所有其他节点；新集群需要等待半分钟",
  "a page may change something here only if it was opened by an IP address, as localhost, or under a name of -api.host":
    "仅当页面通过 IP 地址、localhost 或 -api.host 中的名称打开时，才能在此修改",
  "node {id} at {api} does not say which agents it has heard: {why}": "节点 {id}（{api}）未提供其采集端：{why}",
  "this machine's owner does not allow {what}, only: {rest} (-fleet.allow)":
    "该机器不允许采集 {what}，仅允许：{rest}（-fleet.allow）",
  "the agent crashed while it tried this and others: each is tried by itself": "采集端在尝试新配置时崩溃：正在逐个重试",
  "the share of agents cannot grow while version {version} does not work on some of those that have it ({who}): {advice}":
    "版本 {version} 在部分机器上无法运行（{who}），不能扩大范围：请先保存可运行的版本，或移除这些机器",
  "tags: {tag} is no tag; {rest}": "{tag} 不是有效的标签：最多 64 个字母、数字和 _ . : / -，以字母或数字开头",
  "hosts: {host} is no host; {rest}": "{host} 不是有效的主机，应为 web1 或 db* 之类的名称",
  "{path}: Permission denied": "{path}：权限不足",
  "a token is needed": "需要令牌",
  "this is not a token, or not all of one: create one with \"oklog token\"": "这不是令牌，或令牌不完整：请用 oklog token 创建",
  "too many attempts with this invalid token: wait a minute": "令牌错误，且尝试次数过多：请等待一分钟",
  "your line of the access file does not allow this: it needs watch, read or admin": "权限不足：需要 watch、read 或 admin",
  "your line of the access file does not allow this: it needs read or admin": "权限不足：需要 read 或 admin",
  "your line of the access file does not allow this: it needs alert or admin": "权限不足：需要 alert 或 admin",
  "your line of the access file does not allow this: it needs write or admin": "权限不足：需要 write 或 admin",
  "your line of the access file does not allow this: it needs admin": "权限不足：需要 admin",
  "only nodes of the cluster, and admins with a token, may do this": "仅集群节点和持有令牌的管理员可以执行此操作",
  "changes from a web page need a token": "通过网页修改需要令牌",
  "the clocks of these two nodes are over 10 minutes apart: correct the one that is wrong": "两个节点的时钟相差超过 10 分钟：请校正不准的时钟",
  "the request body does not match the node's proof": "请求正文与节点的签名不符",
  "no line of the access file lets it in: clients of this port need one with from: or cert:":
    "访问文件中没有允许它的行：此端口的客户端需要带 from: 或 cert: 的行",
  "the token is not in the access file": "令牌不在访问文件中",
  "the token has expired": "令牌已过期",
  "you may not write to the topic of this port": "无权写入此端口的主题",
  "you may not write to this topic": "无权写入此主题",
  "this node is busy; try again": "节点繁忙，请重试",
  "too many clients are connected": "连接的客户端过多",
  "the shared key is another one than this port's": "共享密钥与此端口的不一致",
  "this port takes TLS alone: turn it on in the client": "此端口只接受 TLS：请在客户端启用",
  "a request: send HTTP to the port of -api (7650)": "收到 HTTP 请求：请发送到 -api 的端口（7650）",
  "{id}: {sentence}": "{id}：{sentence}",
};

// Why a search finds nothing, by the codes of src/query/why/answer.cc.
export const reasonsZh: Record<string, string> = {
  no_field: "搜索的日志中没有字段 {name}",
  no_field_seen: "抽样的日志中没有字段 {name}",
  near: "有字段 {name}",
  elsewhere: "此值在字段 {name} 中",
  hidden: "标签 {name} 遮住了字段 text.{name}",
  durations: "抽样的 {name} 是时长，如 {value}：请加上单位",
  numbers: "抽样的 {name} 没有单位，如 {value}",
  incomparable: "抽样的 {name} 有 {n} 无法比较，如 {value}",
  label_value: "{value} 是标签 {name} 的值，词语不搜索标签",
  as_text: "{text} 被当作文字",
  as_condition: "{text} 被当作条件",
  network: "{text} 被当作文字；网段应为 {name}<<{text}",
  keeps_case: "{text} 区分大小写",
  any_case: "忽略大小写则有匹配的行",
};
