"""Imports PyYAML from Debian's python3-yaml, which is installed only for Debian's own interpreter but works with any."""
import importlib
import sys
from typing import Any

sys.path.append("/usr/lib/python3/dist-packages")
try:
    yaml: Any = importlib.import_module("yaml")
finally:
    sys.path.pop()
