"""Operations inside the application's own database transaction."""
