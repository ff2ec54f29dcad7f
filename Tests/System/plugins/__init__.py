"""The host of Vault's and OpenBao's plugins. The plugin in `puppet` is made for these tests."""
