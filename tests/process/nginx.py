"""nginx on a free port of this machine, with servers as a test writes them."""
import shutil
import subprocess

import oklog
from proxy_test import accepts

CONFIGURATION = """
daemon off;
pid {where}/nginx.pid;
error_log {where}/nginx.log;
events {{}}
http {{
  access_log {where}/access.log;
  client_body_buffer_size 8m;  # its workers may not write here
  proxy_max_temp_file_size 0;
  client_body_temp_path {where}/body;
  proxy_temp_path {where}/proxy;
  fastcgi_temp_path {where}/fastcgi;
  uwsgi_temp_path {where}/uwsgi;
  scgi_temp_path {where}/scgi;
  {before}
  server {{
    listen {address};
    {server}
  }}
}}
"""


def start(case: oklog.Case, server: str, before: str = "") -> str:
    """Its address; it ends with the test. `before`: what stands beside the server, such as a map."""
    address = oklog.free_address()
    path = case.where + "/nginx.conf"
    with open(path, "w", encoding="ascii") as f:
        f.write(CONFIGURATION.format(where=case.where, address=address, server=server, before=before))
    program = shutil.which("nginx") or "/usr/sbin/nginx"
    # Its first messages go to the log that it was built with.
    process = subprocess.Popen([program, "-p", case.where, "-c", path], stderr=subprocess.DEVNULL)
    case.addCleanup(process.wait, oklog.PATIENCE)  # it ends its workers first
    case.addCleanup(process.terminate)
    oklog.until(lambda: accepts(address), "nginx")
    return address
