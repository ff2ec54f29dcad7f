"""The web interface and single sign-on, in Chromium."""
